import { deadline } from './deadline'
import { nodes } from './nodes'

/** An empty page of the server. Its Content-Security-Policy names the site's nodes at the time of loading. */
const PAGE = '/reach.html'
const LOAD_MS = 5000

type Reach = Pick<typeof globalThis, 'fetch' | 'WebSocket' | 'XMLHttpRequest'>
let latest: Reach | undefined

/**
 * The window to make requests from. The content policy allows only the nodes that existed when the page was
 * loaded. A frame that is loaded later may also reach newer ones.
 */
export const reach = (): Reach => latest ?? globalThis

/** Whether a node answers by HTTP at all. */
export const answers = (origin: string, ms: number, from = reach()): Promise<boolean> =>
  from.fetch(`${origin}/healthz`, { mode: 'no-cors', credentials: 'omit', cache: 'no-store', signal: deadline(ms) })
    .then(() => true, () => false)

/** Loads a frame with the current policy. Older frames stay: a WebSocket may be open there. */
export async function widen(): Promise<boolean> {
  const frame = document.createElement('iframe')
  frame.hidden = true
  frame.src = PAGE
  const loaded = new Promise<boolean>((done) => {
    frame.onload = () => done(true)
    setTimeout(() => done(false), LOAD_MS)
  })
  document.body.append(frame)
  const fresh = await loaded && windowOf(frame)
  // The page's own address may have another server by now, whose policy shuts out the node in use.
  const usable = !!fresh && (!nodes.away || await answers(nodes.at, LOAD_MS, fresh))
  if (usable) latest = fresh
  else frame.remove()
  return usable
}

/** The frame's window, or undefined if loading failed: the browser's error page isn't accessible. */
function windowOf(frame: HTMLIFrameElement): Reach | undefined {
  try {
    return frame.contentDocument?.URL.endsWith(PAGE) ? frame.contentWindow as unknown as Reach : undefined
  } catch { return undefined }
}
