import { defineStore } from 'pinia'
import { computed, reactive, watch } from 'vue'
import { useRecord } from '../record/store'
import { useSession } from '../session/store'
import { now } from '../ui/time'
import { post, WireError } from '../wire/http'
import type { ID, RollCall } from '../wire/types'
import { entryOf, realThenNewest, stands } from './orders'
import { hereSince, STANDS_MS } from '../record/inbox'

const HOUR_MS = 3600e3

/** The orders (撤离) that this person still has to confirm, even if the list is closed. */
export const useOrdered = defineStore('ordered', () => {
  const record = useRecord()
  const session = useSession()
  /** Orders confirmed on this page. The record follows a moment later. */
  const done = reactive(new Set<ID>())
  /** Rounded, so that the list below is recomputed once an hour instead of every second. */
  const startOfHour = computed(() => Math.floor(now.value / HOUR_MS) * HOUR_MS)
  const asks = (r: RollCall) =>
    hereSince(r.start, r.came) > startOfHour.value - STANDS_MS || stands(r, startOfHour.value)
  const ownOrders = computed(() => [...record.rollcalls.values()]
    .filter((r) => r.order && !r.called_off && asks(r) && entryOf(r, session.unit)))
  /** A closed list takes no confirmations, but its message can still be signed for. */
  const signed = (r: RollCall) => !!r.message && record.receipts.get(r.message)?.get(session.unit)?.state === 'signed'
  function exerciseOver(r: RollCall): boolean {
    if (!r.exercise || !r.end) return false
    // We don't learn when another site's exercise ends, so the end of its order stands for that.
    const fromOtherSite = !!r.site
    return fromOtherSite || r.exercise !== session.site?.exercise
  }
  const isConfirmed = (r: RollCall) => entryOf(r, session.unit)?.state === 'answered' || signed(r) || done.has(r.id)
  const open = computed(() => ownOrders.value.filter((r) => !isConfirmed(r) && !exerciseOver(r)).sort(realThenNewest))

  /** Signs for the order's message. If this person didn't get one, ticks them off on the order's list instead. */
  async function confirm(r: RollCall): Promise<void> {
    const tickOff = () => post(`/orders/${r.id}/reached`, { unit: session.unit })
    if (r.message) {
      const hasSigned = await sign(r.message)
      if (!hasSigned && !r.end) await tickOff()
    } else {
      await tickOff()
    }
    done.add(r.id)
  }
  /** Gives false for a listener who isn't a member: only members got the order's message. */
  async function sign(message: ID): Promise<boolean> {
    try {
      await post(`/messages/${message}/receipts`, { recipient: session.unit, state: 'signed' })
      return true
    } catch (err) {
      if (err instanceof WireError && err.reason === 'no_recipient') return false
      throw err
    }
  }

  // For a closed list only the receipts tell whether this person has signed, so load them. The IDs are joined
  // into a string so that the watcher runs only when they change.
  const closedMessageIDs = computed(() => open.value.filter((r) => r.end && r.message).map((r) => r.message!).join())
  watch(closedMessageIDs, (ids) => { for (const id of ids ? ids.split(',') : []) void record.loadReceipts(id).catch(() => undefined) }, { immediate: true })
  session.whenOther(() => done.clear())

  return { open, confirm }
})
