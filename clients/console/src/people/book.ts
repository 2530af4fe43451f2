import { matchesRadio } from '../radios/number'
import { folded, search } from '../record/find'
import { labelOf } from '../record/label'
import { telephone } from '../input/text'
import type { Contact, Num, Unit } from '../wire/types'
import { initials } from './initials'

/** A person as the address book shows it. */
export interface Person {
  number: Num; name: string; kind: string; org: string; duty: string; mobiles: string[]; radios: string[]; initials: string
}

export const personOf = (u: Unit, c: Contact | undefined): Person => ({
  number: u.number, name: labelOf(u)!, kind: u.kind, org: u.org ?? '', duty: c?.duty ?? '', mobiles: c?.mobiles ?? [],
  radios: c?.radios ?? [],
  get initials() { return initials(u.name) }, // computed only when a search needs them
})

/** Drops China's country code, so that both forms are found: "+8613800001234" becomes "13800001234". */
const national = (number: string): string => number.replace(/^(\+|00)?86(?=1\d{10}$|[2-9]\d{8,})/, '').replace(/^\+/, '')

/** Finds people by name, initials, any number, duty or organisation. Exact matches come first. */
export function lookUp(people: readonly Person[], text: string, site: number): Person[] {
  const typed = folded(text)
  if (!typed) return [...people]
  const found = new Set(search(people, text, site))
  const number = national(telephone(text))
  for (const p of people) {
    const textMatches = folded(p.duty).includes(typed) || folded(p.org).includes(typed) || p.initials.startsWith(typed)
    const mobileMatches = number.length >= 3 && p.mobiles.some((m) => national(m).includes(number))
    if (textMatches || mobileMatches || p.radios.some((r) => matchesRadio(r, text))) found.add(p)
  }
  return [...found]
}

/**
 * Parts our own people from those of other sites, who are often the same ones again. These go into a branch for
 * their site, below the one named `top`.
 */
export function partBySite(people: readonly Person[], homeOf: (n: Num) => string, top: string) {
  const [own, others]: Person[][] = [[], []]
  for (const p of people) {
    const home = homeOf(p.number)
    // A plain copy would work out everybody's initials, which is slow.
    if (!home) own.push(p)
    else others.push(Object.assign(Object.create(p) as Person, { org: `${top}/${home}` }))
  }
  return { own, others }
}

/** A part of an organisation, with the number of people in it and below it. */
export interface Branch { path: string; name: string; depth: number; count: number }

/** The organisation as a tree. Each branch is followed by its sub-branches. */
export function treeOf(people: readonly Person[]): Branch[] {
  const all = new Map<string, Branch>()
  const counts = new Map<string, number>()
  for (const { org } of people) if (org) counts.set(org, (counts.get(org) ?? 0) + 1)
  for (const [org, count] of counts) {
    const segments = org.split('/')
    segments.forEach((name, depth) => {
      const path = segments.slice(0, depth + 1).join('/')
      const b = all.get(path) ?? { path, name, depth, count: 0 }
      b.count += count
      all.set(path, b)
    })
  }
  const collator = new Intl.Collator('zh-Hans-CN')
  const segments = (b: Branch) => b.path.split('/')
  return [...all.values()].sort((a, b) => {
    const [x, y] = [segments(a), segments(b)]
    const i = x.findIndex((s, k) => s !== y[k])
    // An ancestor sorts before its descendants. Otherwise the first differing segment decides.
    if (i < 0) return -1
    if (y[i] === undefined) return 1
    return collator.compare(x[i], y[i])
  })
}

/** Whether a person belongs to a branch or one below it. */
export const within = (p: Person, path: string): boolean => !path || p.org === path || p.org.startsWith(path + '/')
