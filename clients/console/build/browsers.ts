/** The oldest supported browsers, by their names in MDN's data. public/browser.js warns users of older ones. */
export const oldest = { chrome: 86, chrome_android: 86, safari: 15, safari_ios: 15, firefox: 115 }

/** The same browsers, as esbuild names them. */
export const target = [
  `chrome${oldest.chrome}`, `safari${oldest.safari}`, `ios${oldest.safari_ios}`, `firefox${oldest.firefox}`,
]
