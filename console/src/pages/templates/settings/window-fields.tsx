import { Checkbox, Group, SimpleGrid, TextInput, NativeSelect, TagsInput } from '@mantine/core';
import {
  type Place,
  hasField,
  readField,
  writeField,
  writeValue,
  readList,
  writeList,
} from '../template-text';
import { inCluster, type SettingProps } from './setting-fields';

const DAYS = ['mon', 'tue', 'wed', 'thu', 'fri', 'sat', 'sun'];
const DURATIONS = ['1h', '2h', '4h', '6h', '8h', '12h', '24h'];

const inWindow = (...path: string[]): Place => inCluster('maintenanceWindow', ...path);

const firstWindow = () => ({
  days: ['sat', 'sun'],
  start: '02:00',
  timeZone: new Intl.DateTimeFormat().resolvedOptions().timeZone,
  duration: '4h',
});

export function WindowFields({ text, setText, fault }: SettingProps) {
  const isSet = hasField(text, inWindow());
  const bind = (name: string) => ({
    value: readField(text, inWindow(name)) ?? '',
    onChange: ({ target }: { target: { value: string } }) =>
      setText(writeField(text, inWindow(name), target.value)),
    error: fault(`Cluster.maintenanceWindow.${name}`),
  });
  const zone = bind('timeZone');
  const duration = bind('duration');
  return (
    <>
      <Checkbox
        label="Limit the platform’s maintenance to a window"
        description="Automatic upgrades wait for it. Repairs and your own changes do not."
        checked={isSet}
        onChange={({ target }) =>
          setText(writeValue(text, inWindow(), target.checked ? firstWindow() : undefined))
        }
      />
      {isSet && (
        <>
          <Checkbox.Group
            label="Days"
            value={readList(text, inWindow('days'))}
            onChange={(days) => setText(writeValue(text, inWindow('days'), days))}
            error={fault('Cluster.maintenanceWindow.days')}
          >
            <Group mt={6}>
              {DAYS.map((day) => (
                <Checkbox key={day} value={day} label={day.charAt(0).toUpperCase() + day.slice(1)} />
              ))}
            </Group>
          </Checkbox.Group>
          <SimpleGrid cols={{ base: 1, xs: 3 }}>
            <TextInput type="time" label="Start" {...bind('start')} />
            <NativeSelect
              label="Time zone"
              data={[...new Set([zone.value, 'UTC', ...Intl.supportedValuesOf('timeZone')])].sort()}
              {...zone}
            />
            <NativeSelect
              label="Duration"
              data={[...new Set([...DURATIONS, duration.value])]}
              {...duration}
            />
          </SimpleGrid>
          <TagsInput
            label="Excluded dates"
            description="Local dates without maintenance, such as 2027-12-24."
            splitChars={[',', ' ']}
            value={readList(text, inWindow('excludedDates'))}
            onChange={(dates) => setText(writeList(text, inWindow('excludedDates'), dates))}
            error={fault('Cluster.maintenanceWindow.excludedDates')}
          />
        </>
      )}
    </>
  );
}
