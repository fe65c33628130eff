export class SessionCookie {
  readonly name: string;
  private readonly attributes: string;

  constructor(publicUrl: string) {
    const { protocol, port } = new URL(publicUrl);
    const isSecure = protocol === 'https:';
    // Without TLS a cookie goes to every port of its host: two installations on one machine must not share a name.
    this.name = isSecure ? '__Host-quorate' : `quorate-${port === '' ? '80' : port}`;
    this.attributes = `Path=/; HttpOnly; SameSite=Strict${isSecure ? '; Secure' : ''}`;
  }

  read(header: string | undefined): string | undefined {
    const pairs = (header ?? '').split(';').map((pair) => pair.trim().split('='));
    return pairs.find(([name]) => name === this.name)?.[1];
  }

  /** A session cookie, deleted when the browser closes. */
  write(secret: string): string {
    return `${this.name}=${secret}; ${this.attributes}`;
  }

  clear(): string {
    return `${this.name}=; ${this.attributes}; Max-Age=0`;
  }
}
