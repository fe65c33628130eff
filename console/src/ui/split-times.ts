const ISO_TIME = /(\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d(?:\.\d+)?Z)/;

export interface TextPart {
  readonly text: string;
  readonly isTime: boolean;
}

/** Finds the times in a text. Somebody's own words can hold what only looks like one, and that stays text. */
export const splitTimes = (text: string): TextPart[] =>
  text.split(ISO_TIME).map((part, index) => ({
    text: part,
    isTime: index % 2 === 1 && !Number.isNaN(Date.parse(part)),
  }));
