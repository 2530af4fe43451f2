import { ref } from 'vue'
import { useLink } from '../session/link'
import type { Num, PastNames, Unit } from '../wire/types'

/** The server's limit for one question. */
const MAX_ASKED = 200
const RETRY_MS = 5000

/**
 * Keeps the units whose names the phone shows; a site has too many to send them all. The returned function asks for
 * one, once on each link, since a name may have changed.
 */
export function followUnits(units: Map<Num, Unit>, past: Map<Num, PastNames>, changed: () => void): (n: Num) => void {
  const link = useLink()
  const [asked, due] = [new Set<Num>(), new Set<Num>()]
  /** Makes the views ask again. */
  const round = ref(0)
  let asking = false

  function keep(m: Record<string, unknown>): void {
    for (const u of (m.units ?? []) as Unit[]) { units.set(u.number, u); past.delete(u.number); asked.add(u.number) }
    for (const p of (m.past_names ?? []) as PastNames[]) past.set(p.unit, p)
    changed()
  }
  async function askForDue(): Promise<void> {
    while (due.size && link.up) {
      const some = [...due].slice(0, MAX_ASKED)
      try { keep(await link.ask('units', { units: some })) } catch {
        setTimeout(() => void askForDue(), RETRY_MS)
        return
      }
      for (const n of some) due.delete(n)
    }
    asking = false
  }
  link.on('units', keep)
  link.on('up', () => { asked.clear(); round.value++ })

  return (n) => {
    if (!round.value || asked.has(n)) return
    asked.add(n)
    due.add(n)
    if (!asking) setTimeout(() => void askForDue())
    asking = true
  }
}
