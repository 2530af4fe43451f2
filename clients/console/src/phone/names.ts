import { ref } from 'vue'
import { useLink } from '../session/link'
import type { Num, Unit } from '../wire/types'

/** The server's limit for one question. */
const MAX_ASKED = 200
const RETRY_MS = 5000

/**
 * Keeps the units whose names the phone shows; a site has too many to send them all. The returned function asks for
 * one, once on each link, since a name may have changed.
 */
export function followUnits(units: Map<Num, Unit>, changed: () => void): (n: Num) => void {
  const link = useLink()
  const [asked, due] = [new Set<Num>(), new Set<Num>()]
  /** Makes the views ask again. */
  const round = ref(0)
  let asking = false

  function keep(list: unknown): void {
    for (const u of (list ?? []) as Unit[]) { units.set(u.number, u); asked.add(u.number) }
    changed()
  }
  async function askForDue(): Promise<void> {
    while (due.size && link.up) {
      const some = [...due].slice(0, MAX_ASKED)
      try { keep((await link.ask('units', { units: some })).units) } catch {
        setTimeout(() => void askForDue(), RETRY_MS)
        return
      }
      for (const n of some) due.delete(n)
    }
    asking = false
  }
  link.on('units', (m) => keep(m.units))
  link.on('up', () => { asked.clear(); round.value++ })

  return (n) => {
    if (!round.value || asked.has(n)) return
    asked.add(n)
    due.add(n)
    if (!asking) setTimeout(() => void askForDue())
    asking = true
  }
}
