import { get, query } from '../wire/http'
import type { ID, IncidentInfo } from '../wire/types'

/** The number of things on one page of an incident. */
const PAGE = 500

/** Reads an incident page by page, newest first, and shows what has arrived so far. */
export async function readWhole(id: ID, show: (sofar: IncidentInfo) => void): Promise<void> {
  let sofar: IncidentInfo | undefined
  let cursor: string | undefined
  do {
    const { next, ...page } = await get<IncidentInfo & { next?: string }>(`/incidents/${id}${query({ limit: PAGE, cursor })}`)
    sofar = sofar ? join(sofar, page) : page
    show(sofar)
    cursor = next
  } while (cursor)
}

/** Appends the lists of the second page to those of the first. */
function join(a: IncidentInfo, b: IncidentInfo): IncidentInfo {
  const lists = Object.entries(b).filter(([, v]) => Array.isArray(v)) as [keyof IncidentInfo, unknown[]][]
  const earlier = (key: keyof IncidentInfo) => (a[key] as unknown[] | undefined) ?? []
  return {
    ...a,
    incident: b.incident,
    ...Object.fromEntries(lists.map(([key, list]) => [key, [...earlier(key), ...list]])),
  }
}
