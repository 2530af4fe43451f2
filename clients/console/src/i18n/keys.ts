export const zh = {
  guide: '值班员第一小时', title: '键盘操作', space: '空格', talk: '按住讲话，在每个页面都有效（输入文字时除外；在窗口里输入时，按住不放即可讲话）。更换按键请打开本机设置。',
  enter: '回车', enter_does: '执行所选按钮（空格键用于讲话）', tab: 'Tab、Shift+Tab', tab_does: '移到下一个、上一个按钮或输入框', esc: 'Esc', esc_does: '关闭窗口',
  page: 'Alt+1 … Alt+0', page_does: '打开第 1 至第 10 个页面；再按住 Shift 为第 11 个及以后', find: '/', find_does: '在调度页面查找通话组，回车选中第一个', plot: '+、-、0、方向键',
  plot_does: '在位置图上放大、缩小、显示全部、移动',
  emergency: '按住回车 1.5 秒', emergency_does: '选中“紧急呼叫”时：发出紧急呼叫', note: 'Alt+J', note_does: '写一条值班日志', list: '?', list_does: '打开本表',
}

export const en = {
  guide: 'The first hour (in Chinese)', title: 'Keys', space: 'Space',
  talk: 'Hold to talk, on every page, except while you type. While you type in a dialog, keep it held to talk. '
    + 'Another key can be chosen in the settings.',
  enter: 'Enter', enter_does: 'Press the focused button (the space bar talks)', tab: 'Tab, Shift+Tab', tab_does: 'To the next or previous button or field',
  esc: 'Esc', esc_does: 'Close a dialog',
  page: 'Alt+1 … Alt+0', page_does: 'Open the first to the tenth page; with Shift, those behind', find: '/',
  find_does: 'Find a group on the dispatch page; Enter selects the first', plot: '+, -, 0, arrows', plot_does: 'Zoom and move the picture of positions',
  emergency: 'Hold Enter for 1.5 s', emergency_does: 'On the emergency button: raise an emergency', note: 'Alt+J', note_does: 'Write a line of the duty log',
  list: '?', list_does: 'Open this list',
}
