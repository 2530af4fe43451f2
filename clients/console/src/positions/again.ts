import { i18n } from '../i18n'
import { keepLoading } from '../record/jobs'
import { useRecord } from '../record/store'
import { useLink } from '../session/link'
import { useSession } from '../session/store'
import { toast } from '../ui/toast'
import { all, get, post } from '../wire/http'
import type { Me, Position } from '../wire/types'

/** After a longer absence the dispatcher may be gone, and has to take the position again themselves. */
const MAX_AWAY_MS = 10 * 60e3

/**
 * Takes a position again that was freed while the link was broken, since its calls wouldn't ring here
 * otherwise. A position that somebody else took stays with them.
 */
export function keepSeat(): void {
  const link = useLink()
  const session = useSession()
  link.on('unseated', (m) => {
    const [position, user, leftAt] = [m.position as Position, session.name, Date.now() - Number(m.away)]
    let failures = 0
    // A server that has just dropped the link may be too busy for the first attempt.
    keepLoading(() => retake(position, Date.now() - leftAt).catch((error: unknown) => {
      if (!failures++) toast(i18n.global.t('positions.lost', { name: position.name }), 'error')
      throw error
    }), () => session.name === user && !session.position)()
  })

  async function retake(before: Position, awayMs: number): Promise<void> {
    const { t } = i18n.global
    const p = (await all<Position>('/positions')).find((x) => x.number === before.number)
    if (!p) return
    if (p.occupant === session.name) { session.me = await get<Me>('/me'); return } // the server has restored it
    if (p.occupant) { toast(t('positions.taken', { name: p.name, who: useRecord().personOf(p.occupant) }), 'warn'); return }
    if (awayMs > MAX_AWAY_MS) { toast(t('positions.lost', { name: p.name }), 'warn', MAX_AWAY_MS); return }
    await post(`/positions/${p.number}/take`, { note: t('positions.again') })
    session.me = await get<Me>('/me')
  }
}
