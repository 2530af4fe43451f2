import { search } from '../record/find'
import type { Group, Num } from '../wire/types'
import type { Folder } from './folders'

/** Everything that decides which groups the dispatch page shows. */
export interface Choice {
  text: string
  site: number
  /** The filter: '' for all, 'heard', 'favourites', or "/" and a folder's name. */
  shelf: string
  favourites: Num[]
  folders: Folder[]
  heard: (n: Num) => boolean
  /** Somebody talks there, an alarm is open, or it is selected. No search or folder hides such a group. */
  alwaysShown: (n: Num) => boolean
}

/** Splits the groups into those heard here and the others, favourites first. */
export function shown(all: Group[], c: Choice): { heard: Group[]; others: Group[] } {
  const found = c.text.trim() ? new Set(search(all, c.text, c.site).map((g) => g.number)) : undefined
  const folder = c.shelf === 'favourites' ? c.favourites : c.folders.find((f) => `/${f.name}` === c.shelf)?.groups
  const inFolder = folder && new Set(folder)
  const favourites = new Set(c.favourites)
  const passesFilters = (n: Num): boolean => {
    if (found && !found.has(n)) return false
    if (inFolder && !inFolder.has(n)) return false
    return c.shelf !== 'heard' || c.heard(n)
  }
  const wanted = all.filter((g) => c.alwaysShown(g.number) || passesFilters(g.number))
  const sorted = [...wanted.filter((g) => favourites.has(g.number)), ...wanted.filter((g) => !favourites.has(g.number))]
  return { heard: sorted.filter((g) => c.heard(g.number)), others: sorted.filter((g) => !c.heard(g.number)) }
}
