/** The logo: a ring of three voters, two of which form a quorum. */
export function Mark({ size = 22 }: { size?: number }) {
  return (
    <svg
      viewBox="0 0 32 32"
      width={size}
      height={size}
      fill="none"
      strokeWidth={5}
      strokeLinecap="round"
      aria-hidden
    >
      <path d="M16 5a11 11 0 0 1 9.5 16.5M20.7 26A11 11 0 0 1 6.5 21.5" stroke="var(--q-ok)" />
      <path d="M5.2 14.2A11 11 0 0 1 9.5 7" stroke="var(--mantine-color-gray-5)" />
    </svg>
  );
}
