// What the drill of reviews does in a page. It is evaluated after the page has loaded.
(() => {
  const one = (id) => document.querySelector(`[data-testid="${id}"]`)
  const pause = (ms) => new Promise((resolve) => setTimeout(resolve, ms))
  async function until(what, holds) {
    for (const end = performance.now() + 60e3; !holds(); await pause(5)) {
      if (performance.now() > end) throw new Error(`still no ${what}: ${document.body.innerText.slice(0, 600)}`)
    }
  }
  function set(element, value) {
    element.value = value
    for (const type of ['input', 'change']) element.dispatchEvent(new Event(type, { bubbles: true }))
  }
  const items = () => [...document.querySelectorAll('[data-testid=review-list] .item')]
  const hasPicture = () => items().length && one('review-badge')?.dataset.loaded === 'true' && one('review-map')?.dataset.drawnBy
  const moment = () => Number(one('review-time').dataset.at)

  let audio
  const play = HTMLMediaElement.prototype.play
  HTMLMediaElement.prototype.play = function () { audio = this; return play.call(this) }

  window.review = {
    /** Opens a timeline, and returns the milliseconds until list, map and positions show. */
    async choose(id) {
      location.hash = 'review'
      await until('choice', () => one('review-choice')?.querySelector(`[value="${id}"]`))
      const began = performance.now()
      set(one('review-choice'), id)
      await pause(0)
      await until('picture', hasPicture)
      return performance.now() - began
    },
    /** Jumps to a moment, and returns the milliseconds until it shows. */
    async seek(at) {
      const began = performance.now()
      set(one('review-bar'), at)
      await pause(0)
      await until('picture', hasPicture)
      return performance.now() - began
    },
    /** Reads the whole list, with receipts. */
    async rows() {
      await until('picture', hasPicture)
      one('review-kind-receipt').click()
      const seen = new Map()
      for (;;) {
        await pause(50)
        await until('end of the list', () => one('review-end') || one('review-more'))
        for (const row of items()) seen.set(row, { kind: row.dataset.kind, at: Number(row.dataset.at), text: row.innerText })
        if (one('review-end')) break
        one('review-more').click()
      }
      one('review-kind-receipt').click()
      return [...seen.values()]
    },
    /** Plays from a moment until a burst ends. It returns how far the burst was, in ms, when each unit moved. */
    async listen(from, units, group) {
      set(one('review-group'), group) // a warning's calls may still be going on
      await pause(500)
      await this.seek(from)
      one('review-speed').selectedIndex = 0
      await pause(500)
      one('plot').dispatchEvent(new KeyboardEvent('keydown', { key: 'Enter' })) // the map now stands still
      const moved = {}
      for (const unit of units) {
        new MutationObserver(() => requestAnimationFrame(() => { moved[unit] ??= audio ? audio.currentTime * 1000 : -1e6 }))
          .observe(one(`mark-u${unit}`), { attributeFilter: ['style'] })
      }
      audio = undefined
      one('review-play').click()
      await until('speech', () => audio?.currentTime > 0)
      await until('end of speech', () => audio.paused)
      one('review-play').click()
      set(one('review-group'), '')
      await pause(500)
      return moved
    },
    /** Plays at the highest speed for a while, and returns how many times faster than life that was. */
    async race(ms) {
      if (one('review-skip').checked) one('review-skip').click()
      set(one('review-speed'), 60)
      const [from, began] = [moment(), performance.now()]
      one('review-play').click()
      await pause(ms)
      one('review-play').click()
      return (moment() - from) / (performance.now() - began)
    },
    /** Whether the list has a text at a moment, as it happened and as this site knew it. */
    async knew(at, text) {
      await this.seek(at)
      const has = []
      for (const knew of [true, false]) {
        one(`review-knew-${knew}`).click()
        await pause(300)
        has.unshift(items().some((row) => row.innerText.includes(text)))
      }
      return has
    },
    async report() {
      one('review-tab-report').click()
      await until('report', () => one('review-report'))
      return one('review-report').innerText
    },
  }
  return true
})()
