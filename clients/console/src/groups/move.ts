import { ref } from 'vue'
import { i18n } from '../i18n'
import { siteOf } from '../record/find'
import { useRecord } from '../record/store'
import { useSession } from '../session/store'
import { ask } from '../ui/ask'
import { attempt } from '../ui/fault'
import { toast } from '../ui/toast'
import { post } from '../wire/http'
import type { Group, Num } from '../wire/types'

/** Without `from` people are only added, and without `to` only taken out. */
export interface Move { units: Num[]; from?: Num; to?: Num }

const { t } = i18n.global
const MAX_AT_ONCE = 200
const DRAG_TYPE = 'application/x-guantong-people'

/** Whether this user may change a group's members. */
export function mayAssign(group: Group): boolean {
  const session = useSession()
  return session.has('admin_objects')
    || (session.has('patch') && (group.kind === 'temporary' || !!group.dispatchers_assign))
}

/** Changes memberships. For several people it asks first, since a drag may slip. */
export async function move(m: Move): Promise<void> {
  const { nameOf } = useRecord()
  const isLocal = (unit: number) => siteOf(unit) === useSession().site?.number
  const units = m.units.length > 1 ? m.units.filter(isLocal) : m.units
  const skipped = units.length < m.units.length ? t('move.skipped', { n: m.units.length - units.length }) : ''
  if (!units.length) { toast(skipped, 'error'); return }
  const who = units.length > 1 ? t('map.nearest.and', { name: nameOf(units[0]), n: units.length }) : nameOf(units[0])
  const words = { who, from: nameOf(m.from), to: nameOf(m.to) }
  if (m.units.length > 1 && !(await ask(t('move.sure', words) + skipped, t('move.add')))) return
  const send = async () => {
    for (let i = 0; i < units.length; i += MAX_AT_ONCE) {
      await post('/members/move', { ...m, units: units.slice(i, i + MAX_AT_ONCE) })
    }
  }
  const change = m.from ? 'move.removed' : 'move.added'
  if (await attempt(send)) toast(t(m.from && m.to ? 'move.moved' : change, words))
}

export function startDrag(e: DragEvent, units: Num[], from?: Num): void {
  e.dataTransfer?.setData(DRAG_TYPE, JSON.stringify({ units, from } satisfies Move))
}

/**
 * The handlers of a group's row for dragged people. A fixed group takes the drop too, so that the user learns
 * why not.
 */
export function useDropOn(group: () => Group) {
  const over = ref(false)
  function dragover(e: DragEvent): void {
    over.value = !!e.dataTransfer?.types.includes(DRAG_TYPE)
    if (over.value) e.preventDefault()
  }
  function drop(e: DragEvent): void {
    over.value = false
    const dragged = e.dataTransfer?.getData(DRAG_TYPE)
    if (!dragged) return
    e.preventDefault()
    const { units, from } = JSON.parse(dragged) as Move
    if (from !== group().number) void move({ units, from, to: group().number })
  }
  return { over, handlers: { dragover, drop, dragleave: () => { over.value = false } } }
}
