/** The stages of a rollout and the time between them, for upgrades, drains and conversions. */
import { SimpleGrid, TextInput } from '@mantine/core';
import type { StageTerms } from '../../api/fleet-upgrades';
import { Fold } from '../../ui/fold';
import { namesIn } from '../../ui/forms/fields';
import type { Fields } from '../../ui/forms/use-request-form';
import { soakSecondsIn } from './soak-seconds';

export const INITIAL_STAGES = { stages: '1, 10%', hours: '1' };
type Stages = typeof INITIAL_STAGES;

export const stageTerms = ({ stages, hours }: Stages): StageTerms => ({
  stages: namesIn(stages),
  soakSeconds: soakSecondsIn(hours),
});

export const lacksHours = ({ hours }: Stages): boolean => soakSecondsIn(hours) === undefined;

export const describeStages = (values: Stages): string =>
  [
    `stages ${[...namesIn(values.stages), 'all'].join(', ')}`,
    lacksHours(values) ? 'enter the hours between stages' : `${values.hours} h apart`,
  ].join(' · ');

export const StageFields = ({ field, values }: Fields<Stages>) => (
  <>
    <TextInput label="Stages" description="Counts or percentages, then the rest." {...field('stages')} />
    <TextInput
      label="Hours between stages"
      description="Soak time to detect delayed failures."
      {...field('hours')}
      {...(lacksHours(values) && { error: 'Enter a number of hours, or 0.' })}
    />
  </>
);

export const StagesFold = (fields: Fields<Stages>) => (
  <Fold title="Schedule" note={describeStages(fields.values)}>
    <SimpleGrid cols={{ base: 1, xs: 2 }}>
      <StageFields {...fields} />
    </SimpleGrid>
  </Fold>
);
