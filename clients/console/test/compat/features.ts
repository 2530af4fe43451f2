import type { CompatData, Identifier, SimpleSupportStatement } from '@mdn/browser-compat-data'
import { createRequire } from 'node:module'
import { oldest } from '../../build/browsers'

const data = createRequire(import.meta.url)('@mdn/browser-compat-data') as CompatData

/** A use of something that one of the oldest browsers lacks. */
export interface Finding {
  file: string
  /** The feature's path in MDN's data, such as api.AbortSignal.any_static. */
  feature: string
  /** The script's top-level declaration, or the style sheet's selector. */
  where: string
}

/** The part of MDN's data at a path. */
export function entry(feature: string): Identifier | undefined {
  let at = data as unknown as Identifier | undefined
  for (const key of feature.split('.')) at = at && Object.hasOwn(at, key) ? at[key] : undefined
  return at
}

export const childrenOf = (feature: string): string[] => Object.keys(entry(feature) ?? {}).filter((k) => k !== '__compat')

function covers(s: SimpleSupportStatement, version: number, prefixes: string[]): boolean {
  if (s.flags || s.alternative_name || (s.prefix && !prefixes.includes(s.prefix))) return false
  // "≤37" means that nobody has tried earlier versions.
  const reached = (v?: string | false) => !!v && parseFloat(v.replace('≤', '')) <= version
  return reached(s.version_added) && !reached(s.version_removed)
}

/** The oldest browsers that lack a feature. `prefixes` are the vendors' forms that are written beside it. */
export function lacking(feature: string, prefixes: string[] = []): string[] {
  const support = entry(feature)?.__compat?.support
  if (!support) return []
  return Object.entries(oldest)
    .filter(([name, version]) => ![support[name as keyof typeof oldest] ?? []].flat().some((s) => covers(s, version, prefixes)))
    .map(([name, version]) => `${name} ${version}`)
}

export const isMissing = (feature: string, prefixes: string[] = []): boolean => lacking(feature, prefixes).length > 0

/** Keeps a function's answers. The scripts use the same names many thousand times. */
export function remembered<T>(find: (name: string) => T): (name: string) => T {
  const answers = new Map<string, T>()
  return (name) => {
    if (!answers.has(name)) answers.set(name, find(name))
    return answers.get(name)!
  }
}
