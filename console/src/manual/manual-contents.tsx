import { Link, useLocation } from 'react-router';
import frame from '../shell/frame.module.css';
import { linksOf, type Guide } from './contents';
import { API_REFERENCE, urlOf } from './paths';
import classes from './manual.module.css';

interface ContentsProps {
  readonly guides: readonly Guide[];
  /** The URL of the page that is shown. */
  readonly url: string;
  readonly onChoose: () => void;
}

export function ManualContents({ guides, url, onChoose }: ContentsProps) {
  const { hash } = useLocation();
  const hasSection = guides.flatMap(linksOf).some((link) => link.url === url + hash);
  // The pages of the API reference share its entry.
  const page = url.startsWith(`${urlOf(API_REFERENCE)}/`) ? urlOf(API_REFERENCE) : url;
  const current = hasSection ? url + hash : page;
  const opened = guides.find((guide) => linksOf(guide).some((link) => link.url === current)) ?? guides[0];
  return guides.map((guide) => (
    <details key={guide.title} open={guide === opened} className={classes.guide}>
      <summary>{guide.title}</summary>
      {guide.tasks.map(({ title, links }) => (
        <div key={title}>
          <p className={frame.group}>{title}</p>
          <ul aria-label={title}>
            {links.map((link) => (
              <li key={link.url}>
                <Link
                  to={link.url}
                  aria-current={link.url === current ? 'page' : undefined}
                  onClick={onChoose}
                >
                  {link.label}
                </Link>
              </li>
            ))}
          </ul>
        </div>
      ))}
    </details>
  ));
}
