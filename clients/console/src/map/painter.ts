import { watch, type Ref } from 'vue'
import { useTheme } from '../ui/theme'
import type { Frame } from './geo'
import { usePlot } from './store'

/**
 * Asks the worker to paint the drawings on a canvas after each change. While it is busy, only the latest
 * request waits. em: the size of the page's text in pixels.
 */
export function usePainter(canvas: Ref<HTMLCanvasElement | undefined>, frame: Readonly<Ref<Frame>>, em: Ref<number>): void {
  const plot = usePlot()
  const theme = useTheme()
  let transferred = false
  let painting = false
  let stale = false

  async function paint(): Promise<void> {
    stale = true
    if (painting || !canvas.value) return
    painting = true
    while (stale && canvas.value) {
      stale = false
      // Only the first job carries the canvas. If the browser can't transfer it, the page paints on the
      // element.
      const offscreen = transferred ? undefined : canvas.value.transferControlToOffscreen?.() ?? canvas.value
      transferred = true
      const job = { do: 'paint' as const, frame: { ...frame.value, centre: { ...frame.value.centre } }, look: look(canvas.value) }
      await plot.work({ ...job, ...(offscreen ? { canvas: offscreen } : {}) }, offscreen ? [offscreen] : []).catch(() => undefined)
    }
    painting = false
  }
  function look(element: HTMLCanvasElement) {
    const style = getComputedStyle(element)
    const colour = (name: string) => style.getPropertyValue(name)
    return {
      ratio: window.devicePixelRatio || 1, size: em.value, font: getComputedStyle(document.body).fontFamily,
      area: colour('--map-area'), line: colour('--map-line'), name: colour('--dim'),
    }
  }
  watch([frame, () => plot.drawings.size, () => theme.now], () => void paint(), { flush: 'post' })
}
