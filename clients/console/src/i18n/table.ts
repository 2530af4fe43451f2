/** Texts by their keys, in sections that may be nested. */
export interface Texts { [key: string]: string | Texts }

/** Every `texts.ts` by its path. The build finds them, so a new folder needs no line here. */
export const textFiles = import.meta.glob<{ zh: Texts; en: Texts }>('../**/texts.ts', { eager: true })

/** Joins sections of the same name, because several folders add to `nav`, `reason` and `action`. */
function merge(a: Texts, b: Texts): Texts {
  const both = { ...a }
  for (const [key, added] of Object.entries(b)) {
    const present = both[key]
    both[key] = typeof present === 'object' && typeof added === 'object' ? merge(present, added) : added
  }
  return both
}

export const zh = Object.values(textFiles).map((file) => file.zh).reduce(merge)
export const en = Object.values(textFiles).map((file) => file.en).reduce(merge)
