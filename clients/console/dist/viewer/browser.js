// Runs before the page's own script, and is written so that every browser can parse it. It adds two functions
// that the oldest supported browsers lack, and tells the user of a still older browser so.
(function () {
  var OLDEST = [
    [/Chrom(?:e|ium)\/(\d+)/, 86],
    [/Firefox\/(\d+)/, 115],
    [/(?:iPhone|CPU) OS (\d+)_/, 15], // every browser on an iPhone is its system's Safari
    [/Macintosh.*Version\/(\d+).*Safari/, 15]
  ]
  var TOO_OLD = {
    zh: '这个浏览器版本太旧，请改用 Chrome 86、Safari 15（iOS 15）、Firefox 115 或更新的浏览器。',
    en: 'This browser is too old: use Chrome 86, Safari 15 (iOS 15), Firefox 115 or a newer one.'
  }

  function isTooOld() {
    if (!('noModule' in document.createElement('script'))) return true
    for (var i = 0; i < OLDEST.length; i++) {
      var version = OLDEST[i][0].exec(navigator.userAgent)
      if (version) return Number(version[1]) < OLDEST[i][1]
    }
    return false
  }

  // The page still tries to start: in an emergency, a page that half works is better than none.
  function tell() {
    if (document.getElementById('too-old')) return
    var note = document.createElement('p')
    note.id = 'too-old'
    note.setAttribute('role', 'alert')
    note.style.cssText = 'position:fixed;top:0;left:0;right:0;z-index:100;margin:0;padding:.6em 1em;' +
      'background:#ffe9a8;color:#13202b;font-size:18px'
    note.appendChild(document.createTextNode(/^zh/.test(navigator.language || 'zh') ? TOO_OLD.zh : TOO_OLD.en))
    note.onclick = function () { note.style.display = 'none' }
    document.body.appendChild(note)
    if (!hasStarted()) document.getElementById('app').innerHTML = '' // the phone's page would say "opening…" for ever
  }

  function hasStarted() { return document.getElementById('app').getAttribute('data-v-app') !== null }

  function add(owner, name, value) {
    if (!owner[name]) Object.defineProperty(owner, name, { value: value, writable: true, configurable: true })
  }

  if (isTooOld()) tell()
  // Some browsers give a false version, or none.
  window.addEventListener('error', function (e) { if (e.error instanceof SyntaxError && !hasStarted()) tell() })

  add(Object, 'hasOwn', function (object, key) { return Object.prototype.hasOwnProperty.call(object, key) })
  add(Array.prototype, 'at', function (index) { return this[index < 0 ? this.length + index : index] })
})()
