import { prober, urls } from '../nodes/probe'
import { useLink } from '../session/link'
import { nodes } from '../wire/nodes'
import { useSaved } from './saved'

/**
 * Prepares failover to nodes that joined after the page was loaded: it probes the other nodes, and renews the
 * phone's cached copy of the page. To spare the battery, this runs only when the list of nodes changes, and
 * after each reconnect until all nodes have answered.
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
    const answered = await probe(others)
    nodes.answering = others.filter((_, i) => answered[i]).map((n) => n.url)
    if (!answered.includes(false)) reachedURLs = currentURLs
  }
  link.on('up', () => { triedURLs = ''; void check() })
  link.on('status', () => void check())
}
