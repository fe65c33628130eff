/** The addresses that webhooks may reach. */
export abstract class WebhookNetworks {
  /** Checks a URL whose host is an IP address. A host name is checked at each delivery. @throws WEBHOOK_URL_REFUSED */
  abstract admit(url: URL, inPlatform: boolean): void;
}
