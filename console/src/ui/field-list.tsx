import classes from './field-list.module.css';

/** The paths of config fields. */
export const FieldList = ({ fields }: { fields: readonly string[] }) => (
  <ul className={classes.fields}>
    {fields.map((field) => (
      <li key={field}>
        <code className="q-code">{field}</code>
      </li>
    ))}
  </ul>
);
