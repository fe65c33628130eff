import { Button, SegmentedControl, useMantineColorScheme, type MantineColorScheme } from '@mantine/core';
import { useQueryClient } from '@tanstack/react-query';
import { signOut } from '../api/session';
import { useWrite } from '../api/mutation';
import { setPreference, usePreferences } from '../theme/preferences';
import classes from './account-menu.module.css';
import { IconLogout } from '../ui/icons';

export function AccountSettings() {
  const { colorScheme, setColorScheme } = useMantineColorScheme();
  const { density, clock } = usePreferences();
  const queries = useQueryClient();
  const leave = useWrite({
    mutationFn: signOut,
    onSuccess: () => {
      queries.clear();
      location.assign('/');
    },
  });
  return (
    <>
      <Choice
        label="Theme"
        value={colorScheme}
        values={{ auto: 'System', light: 'Light', dark: 'Dark' }}
        choose={(value) => setColorScheme(value as MantineColorScheme)}
      />
      <Choice
        label="Density"
        value={density}
        values={{ comfortable: 'Comfortable', compact: 'Compact' }}
        choose={(value) => setPreference({ density: value === 'compact' ? 'compact' : 'comfortable' })}
      />
      <Choice
        label="Time zone"
        value={clock}
        values={{ local: 'Local', utc: 'UTC' }}
        choose={(value) => setPreference({ clock: value === 'utc' ? 'utc' : 'local' })}
      />
      <Button
        fullWidth
        mt="sm"
        variant="default"
        leftSection={<IconLogout size={15} />}
        loading={leave.isPending}
        onClick={() => leave.mutate()}
      >
        Sign out
      </Button>
    </>
  );
}

function Choice({
  label,
  value,
  values,
  choose,
}: {
  label: string;
  value: string;
  values: Readonly<Record<string, string>>;
  choose: (value: string) => void;
}) {
  return (
    <div className={classes.choice}>
      <span>{label}</span>
      <SegmentedControl
        size="xs"
        aria-label={label}
        value={value}
        data={Object.entries(values).map(([key, text]) => ({ value: key, label: text }))}
        onChange={choose}
      />
    </div>
  );
}
