/**
 * Keeps the display on while the page is visible. Browsers release the lock whenever the page is hidden. A
 * click switches to full screen.
 */
export function stayAwake(): void {
  const lock = () => { if (document.visibilityState === 'visible') void navigator.wakeLock?.request('screen').catch(() => undefined) }
  document.addEventListener('visibilitychange', lock)
  document.addEventListener('click', () => {
    if (!document.fullscreenElement) void document.documentElement.requestFullscreen?.().catch(() => undefined)
  })
  lock()
}
