import type { TimelineFile, TimelineItem, TimelineKind, TimelinePage } from '../wire/types'

/** Selects items. The server has the same rules in fusion/timeline/filter.go. */
export interface Filter {
  kinds: TimelineKind[]
  group?: string; person?: string; words?: string
  /** West, south, east and north. */
  area?: [number, number, number, number]
  only?: '' | 'real' | 'exercise' | 'filed'
}

/** Where a player gets a timeline from: the server, or the folder of an export. */
export interface Source {
  read: (from: number, filter: Filter) => Promise<TimelinePage>
  /** The last positions and the open alerts just before a moment. */
  scene: (at: number) => Promise<TimelineItem[]>
  /** The address of a file that has a `ref`. The caller releases it. */
  address: (file: TimelineFile) => Promise<string>
  /** The device on which speech plays. */
  speaker?: () => string | undefined
}

/** The kinds that the list can show. Positions are only on the map. */
export const listKinds: TimelineKind[] =
  ['speech', 'call', 'message', 'picture', 'alert', 'order', 'warning', 'receipt', 'report', 'plan', 'log', 'link']

export const idOf = (x: TimelineItem): string => `${x.site} ${x.key}`
