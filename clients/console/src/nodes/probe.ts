import { deadline } from '../wire/deadline'
import { base } from '../wire/http'
import { nodes } from '../wire/nodes'
import { reach, widen } from '../wire/reach'
import type { NodeInfo } from '../wire/types'

const TIMEOUT_MS = 5000

export const urls = (list: NodeInfo[]): string => list.map((n) => n.url).join()

/**
 * Makes a function that tells which nodes answer this page. If one doesn't, it may have joined after the page
 * was loaded, so that the page's Content Security Policy blocks it. The policy is then renewed, once for each
 * list.
 */
export function prober(): (others: NodeInfo[]) => Promise<boolean[]> {
  let allowedURLs = ''
  return async (others) => {
    const answered = await Promise.all(others.map(answers))
    if (!answered.includes(false) || urls(others) === allowedURLs) return answered
    const policyRenewed = await widen()
    if (!policyRenewed) return answered
    allowedURLs = urls(others)
    return Promise.all(others.map(answers))
  }
}

/** Any answer shows that the browser allows requests to the node and reads its replies. */
async function answers(n: NodeInfo): Promise<boolean> {
  try {
    await reach().fetch(n.url + base + '/me', {
      headers: nodes.headers(), credentials: 'omit', cache: 'no-store', signal: deadline(TIMEOUT_MS),
    })
    return true
  } catch { return false }
}
