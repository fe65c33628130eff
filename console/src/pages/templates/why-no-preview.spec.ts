import { ApiProblem, isRefusal } from '../../api/problem';
import { whyNoPreview } from './why-no-preview';

const QUOTA = 'the tenant may have 3 clusters';

test.each([
  ['QUOTA_EXCEEDED', 429, false, QUOTA, true],
  ['RATE_LIMITED', 429, true, 'The preview failed, so the effect is unknown', false],
  ['INTERNAL', 500, false, 'The preview failed, so the effect is unknown', false],
])(
  'a preview that ends with %s gives its button the right reason',
  (code, status, retryable, reason, isFinal) => {
    const error = new ApiProblem({ code, status, retryable, title: code, detail: QUOTA, help: '' });
    expect([whyNoPreview(error), isRefusal(error)]).toEqual([reason, isFinal]);
  },
);
