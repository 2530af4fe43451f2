import type { Person } from './book'
import { treeOf } from './book'

/** A part of the organisation. `all` are the people in it and below it, and `own` only those in it. */
export interface Office { path: string; name: string; below: Office[]; all: Person[]; own: Person[] }
export type Row = { key: string; depth: number }
  & ({ office: Office; person?: never } | { person: Person; office?: never })

/** The top offices. People without an organisation are in a last one, whose path is empty. */
export function officesOf(people: readonly Person[]): Office[] {
  const offices = new Map([...treeOf(people), { path: '', name: '' }]
    .map(({ path, name }): [string, Office] => [path, { path, name, below: [], all: [], own: [] }]))
  const above = ({ path }: Office) =>
    (path.includes('/') ? offices.get(path.slice(0, path.lastIndexOf('/'))) : undefined)
  for (const office of offices.values()) above(office)?.below.push(office)
  for (const person of people) offices.get(person.org)?.own.push(person)
  for (const office of [...offices.values()].reverse()) {
    office.all = office.own.concat(...office.below.map((o) => o.all))
  }
  return [...offices.values()].filter((office) => !above(office) && office.all.length)
}

/** The rows that are visible. */
export const rowsOf = (
  offices: Office[], isOpen: (o: Office) => boolean, depth = 0,
): Row[] => offices.flatMap((office) => {
  const head: Row = { key: `/${office.path}`, depth, office }
  if (!isOpen(office)) return [head]
  const people = office.own.map((person): Row => ({ key: String(person.number), depth: depth + 1, person }))
  return [head, ...rowsOf(office.below, isOpen, depth + 1), ...people]
})
