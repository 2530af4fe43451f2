import type { Answer, Job } from './drawings'
import { worker as workOnPage } from './drawings'
import Worker from './worker?worker&inline' // the page may have lost the node that it came from by the time when the map is opened

type Ends = { good: (v: unknown) => void; bad: (err: Error) => void }

type Hand = <T>(job: Job, give?: Transferable[]) => Promise<T>

/** Returns a function that runs jobs. In Safari before 16.4 a worker can't paint, so the page does the work. */
export function hand(): Hand {
  if ('transferControlToOffscreen' in HTMLCanvasElement.prototype) return inWorker()
  const work = workOnPage()
  return <T>(job: Job) => Promise.resolve().then(() => work(job) as T)
}

/** Runs jobs in a worker. The first job starts it. */
function inWorker(): Hand {
  const open = new Map<number, Ends>()
  let worker: globalThis.Worker | undefined
  let last = 0
  function begin(): globalThis.Worker {
    const w = new Worker()
    w.onmessage = ({ data: { n, result, error } }: MessageEvent<Answer>) => {
      const ends = open.get(n)
      open.delete(n)
      if (error === undefined) ends?.good(result); else ends?.bad(new Error(error))
    }
    w.onerror = () => { for (const ends of open.values()) ends.bad(new Error('worker')); open.clear() }
    return w
  }
  return <T>(job: Job, give: Transferable[] = []) => new Promise<T>((good, bad) => {
    worker ??= begin()
    open.set(++last, { good: good as Ends['good'], bad })
    worker.postMessage({ n: last, job }, give)
  })
}
