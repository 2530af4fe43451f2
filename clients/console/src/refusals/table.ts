/** The Chinese and the English text of reasons. Several reasons with one cause share a key, parted by blanks. */
export type Refusals = Record<string, [zh: string, en: string]>

/** One language of some tables, by reason. */
export const textsOf = (tables: Refusals[], language: 0 | 1): Record<string, string> => Object.fromEntries(
  tables.flatMap((table) => Object.entries(table))
    .flatMap(([reasons, texts]) => reasons.split(' ').map((reason) => [reason, texts[language]])))
