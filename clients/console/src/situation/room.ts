import type { Ref } from 'vue'
import { onUpdated, reactive, watch } from 'vue'
import type { Part } from './board'

/** The most rows in each part. Long texts leave room for fewer. */
const ROWS = { table: 22, urgent: 8, incidents: 3, away: 8, talking: 2 }
/** The least room of a part. A list with that little grows as high as its text. */
export const FIRST_AND_COUNT = 2
const FEW_NAMES = 3

/** If a part doesn't fit, its last row gives the number of the others. */
export function fit<Row>({ rows, total }: Part<Row>, room: number): { shown: Row[]; more: number } {
  const shown = total <= room ? rows : rows.slice(0, room - 1)
  return { shown, more: total - shown.length }
}

/**
 * How many rows each part has room for, and how many `names` an item. No text is cut: where a part overflows, its
 * items name fewer people, and then it loses rows, which it counts. Vue does all of this before the browser paints.
 */
export function useRoom(screen: Ref<HTMLElement | undefined>, content: () => unknown) {
  const most = { ...ROWS, names: Infinity }
  const room = reactive({ ...most })
  watch(content, () => Object.assign(room, most))
  onUpdated(() => {
    for (const part of Object.keys(ROWS) as (keyof typeof ROWS)[]) {
      const box = screen.value?.querySelector(`[data-part=${part}]`)
      if (!box || box.scrollHeight <= box.clientHeight + 1) continue
      if (part === 'urgent' && room.names > FEW_NAMES) room.names = FEW_NAMES
      else if (room[part] > FIRST_AND_COUNT) room[part]--
    }
  })
  return room
}
