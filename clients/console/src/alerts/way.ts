import type { Alert } from '../wire/types'

/** A site that was asked to take an alert. `had` means that it confirmed receiving the request. `down`: it is the caller's township. */
export interface Asked { site: number; at: number; had: boolean; down?: boolean }

/** The sites that were called about an alert, each once, in the order of the first call. */
export function askedSites(a: Alert): Asked[] {
  const out: Asked[] = []
  for (const c of a.calls ?? []) {
    const known = out.find((x) => x.site === c.to)
    if (known) known.had ||= !!c.had
    else out.push({ site: c.to, at: c.at, had: !!c.had, down: c.down })
  }
  return out
}

/** Splits the name of a person at another site: "wang@1". */
export function personAndSite(name: string | undefined): { person: string; site?: number } {
  const at = (name ?? '').lastIndexOf('@')
  const site = Number((name ?? '').slice(at + 1))
  return at > 0 && Number.isInteger(site) && site > 0 ? { person: name!.slice(0, at), site } : { person: name ?? '' }
}
