/** Color only indicates state. Everything else is neutral, so problems stand out. */
import { createTheme, defaultVariantColorsResolver, type MantineColorsTuple } from '@mantine/core';
import type { KeyboardEvent } from 'react';

const gray: MantineColorsTuple = [
  '#f8f9fa',
  '#f1f3f5',
  '#e7e9ed',
  '#d8dce2',
  '#b8bec8',
  '#878e9a',
  '#5f6672',
  '#474d58',
  '#2d313a',
  '#1a1d23',
];
const dark: MantineColorsTuple = [
  '#e3e6ea',
  '#b9bfc9',
  '#9aa2ae',
  '#727a87',
  '#363c46',
  '#272c34',
  '#1d2127',
  '#15181d',
  '#101216',
  '#0b0d10',
];
/** Filled buttons are near black in light mode and near white in dark mode. */
const ink: MantineColorsTuple = [
  '#f4f5f7',
  '#e6e9ed',
  '#cfd4db',
  '#aeb5c0',
  '#8a92a0',
  '#69717f',
  '#4d5461',
  '#363c47',
  '#262b33',
  '#1a1d23',
];

const DANGER_HOVER = 'color-mix(in srgb, var(--q-bad) 88%, var(--mantine-color-bright))';

/** A multiple choice would otherwise drop a name that was typed in full, and an empty one often means "all". */
function chooseTypedOnTab({ key, currentTarget: input }: KeyboardEvent<HTMLInputElement>): void {
  if (key === 'Tab' && input.value !== '') {
    const list = document.getElementById(input.getAttribute('aria-controls') ?? '');
    const options = list?.querySelectorAll<HTMLElement>('[role=option]:not([data-checked])') ?? [];
    [...options].find(({ textContent }) => textContent === input.value.trim())?.click();
  }
}

export const theme = createTheme({
  colors: { gray, dark, ink },
  black: '#1a1d23',
  primaryColor: 'ink',
  primaryShade: { light: 9, dark: 1 },
  autoContrast: true,
  fontFamily: '"Inter Variable", system-ui, -apple-system, "Segoe UI", sans-serif',
  fontFamilyMonospace: 'ui-monospace, "SF Mono", "Cascadia Mono", Menlo, Consolas, monospace',
  fontSizes: { xs: '0.75rem', sm: '0.8125rem', md: '0.875rem', lg: '1rem', xl: '1.125rem' },
  headings: {
    fontWeight: '600',
    sizes: {
      h1: { fontSize: '1.375rem', lineHeight: '1.3' },
      h2: { fontSize: '1rem', lineHeight: '1.4' },
      h3: { fontSize: '0.875rem', lineHeight: '1.4' },
    },
  },
  defaultRadius: 'sm',
  radius: { xs: '3px', sm: '6px', md: '8px', lg: '12px' },
  cursorType: 'pointer',
  respectReducedMotion: true,
  variantColorResolver: (input) => {
    const colors = defaultVariantColorsResolver(input);
    // Filled shades are near white in dark mode, so destructive buttons use the error color.
    if (input.color === 'red') {
      return input.variant === 'filled'
        ? { ...colors, hover: DANGER_HOVER, background: 'var(--q-bad)', color: 'var(--mantine-color-body)' }
        : {
            ...colors,
            color: 'var(--q-bad)',
            border: `1px solid ${input.variant === 'outline' ? 'var(--q-bad)' : 'transparent'}`,
          };
    }
    // Mantine computes contrast against the light shade, even in dark mode.
    return input.variant === 'filled' && (input.color ?? 'ink') === 'ink'
      ? { ...colors, color: 'var(--mantine-primary-color-contrast)' }
      : colors;
  },
  components: {
    Button: { defaultProps: { size: 'sm' } },
    // The default white mark is invisible in dark mode.
    Checkbox: { defaultProps: { iconColor: 'var(--mantine-primary-color-contrast)' } },
    Radio: { defaultProps: { iconColor: 'var(--mantine-primary-color-contrast)' } },
    MultiSelect: { defaultProps: { onKeyDown: chooseTypedOnTab } },
    Tooltip: { defaultProps: { withArrow: true, multiline: true, maw: 360, openDelay: 150 } },
    Modal: {
      defaultProps: {
        centered: true,
        overlayProps: { backgroundOpacity: 0.45 },
        closeButtonProps: { 'aria-label': 'Close' },
        // Keeps the dialog header from becoming a second banner landmark.
        attributes: { header: { role: 'none' } },
      },
    },
  },
});
