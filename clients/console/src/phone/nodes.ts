import { prober, urls } from '../nodes/probe'
import { useLink } from '../session/link'
import { nodes } from '../wire/nodes'
import { useSaved } from './saved'

/**
 * Lets the page, and the copy that the phone keeps, continue at nodes that joined after they were loaded. To spare
 * the battery it checks only when the nodes change, and after a new connection until all have answered.
 */
export function followNodes(): void {
  const [link, saved, probe] = [useLink(), useSaved(), prober()]
  let tried = ''
  let reached = ''
  async function look(): Promise<void> {
    const others = nodes.besides(link.node)
    const now = urls(others)
    if (now === tried || now === reached) return
    tried = now
    saved.renew()
    if (!(await probe(others)).includes(false)) reached = now
  }
  link.on('up', () => { tried = ''; void look() })
  link.on('status', () => void look())
}
