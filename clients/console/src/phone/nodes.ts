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
  let triedURLs = ''
  let reachedURLs = ''
  async function check(): Promise<void> {
    const others = nodes.besides(link.node)
    const currentURLs = urls(others)
    if (currentURLs === triedURLs || currentURLs === reachedURLs) return
    triedURLs = currentURLs
    saved.renew()
    if (!(await probe(others)).includes(false)) reachedURLs = currentURLs
  }
  link.on('up', () => { triedURLs = ''; void check() })
  link.on('status', () => void check())
}
