import { mergeMantineTheme, DEFAULT_THEME } from '@mantine/core';
import { theme } from './theme';

test.each([
  ['outline', { color: 'var(--q-bad)', background: 'transparent' }],
  ['filled', { background: 'var(--q-bad)', color: 'var(--mantine-color-body)' }],
])('a destructive %s button is red in both color schemes', (variant, colors) => {
  const merged = mergeMantineTheme(DEFAULT_THEME, theme);
  expect(merged.variantColorResolver({ color: 'red', variant, theme: merged })).toMatchObject(colors);
});
