// Texts that many pages share, and those of the settings and the keyboard shortcuts.
export const zh = {
  ui: {
    technical_detail: '技术细节',
    undo: '撤销', not_recorded: '没有记下“{what}”：{why}', leave_unrecorded: '还没有记下“{what}”。仍要退出登录吗？',
    ask: '请确认', close: '关闭', loading: '正在加载…', logout: '退出登录', cancel: '取消', remove: '移除',
    find: '输入名称或号码查找', nobody: '没有找到', search: '搜索', all: '全部', time: '时间', print: '打印',
    add: '新建', edit: '修改', save: '保存', delete: '删除', show: '查看', kind_outside: '外线', kind_unit: '人员',
    kind_group: '通话组', kind_position: '席位',
  },
  draft: { restored: '已恢复上次没写完的内容', clashes: '已恢复草稿。您改过的内容此后有了更新，保存将覆盖它', discard: '放弃草稿' },
  date: {
    hint: '年-月-日 时:分', wrong: '没有看懂这个时间，请写成 2026-08-09 16:05 这样', now: '现在', clear: '清除', earlier: '上个月', later: '下个月',
  },
  precedence: {
    label: '紧急程度', 'flash-override': '特提', flash: '特急', immediate: '加急', priority: '平急', routine: '普通',
  },
  keys: {
    search: 'Ctrl+K', search_does: '搜索人员、通话组、地点和操作',
    guide: '使用指南', title: '键盘操作', space: '空格',
    talk: '按住讲话，在每个页面都有效（输入文字时除外；在窗口里输入时，按住不放即可讲话）。更换按键请打开本机设置。',
    enter: '回车', enter_does: '执行所选按钮（空格键用于讲话）', tab: 'Tab、Shift+Tab',
    tab_does: '移到下一个、上一个按钮或输入框', esc: 'Esc', esc_does: '关闭窗口', page: 'Alt+1 … Alt+0',
    page_does: '直接打开页面，部分页面须加按 Shift。鼠标停在页签上可看到它的按键', find: '/',
    find_does: '在一张图查找通话组，回车选中第一个', plot: '+、-、0、方向键',
    plot_does: '在地图上放大、缩小、显示全部、移动', emergency: '按住回车 1.5 秒',
    emergency_does: '选中“紧急呼叫”时：发出紧急呼叫', note: 'Alt+J', note_does: '写一条值班日志', list: '?',
    list_does: '打开本表',
  },
  settings: {
    title: '本机设置', sound: '声音', mic: '话筒', speaker: '收听设备', alarm: '警报声第二输出（扬声器）',
    system: '跟随系统', no_second: '不用第二输出', late: '所听通话组空闲时，自动播放其他站点迟到的话音',
    duck: '讲话时压低其他组的声音', echo: '消除回声（用扬声器时必须开）', noise: '抑制噪声', gain: '自动调节话筒音量',
    key: '发话键', key_now: '当前按键：', space: '空格键', key_learn: '更换按键或脚踏开关',
    key_press: '请按下新的按键…', key_space: '恢复空格键', key_silent: '在输入框中打字时，此键仍可发话。',
    key_typing: '在输入框中打字时，此键不发话。打字时也要发话，请改用 F1–F24、Pause 等键，或接入 HID 脚踏。',
    pedal: '接入 HID 脚踏', pedals: '已接入：{names}', pedal_hint: 'HID 脚踏不占用键盘，在任何输入框中都能发话。',
    pedal_none: '本浏览器不支持直接接入 HID 脚踏，请使用 Chrome 或 Edge，或把脚踏设为按键。', theme: '外观',
    theme_system: '跟随系统', theme_light: '浅色', theme_dark: '深色', language: '语言',
  },
  tone: {
    grant: '可以讲话', deny: '被拒绝', queued: '已排队', nobody: '无人收听', revoked: '话权收回',
    overruled: '另一站点讲话优先',
  },
}

export const en: typeof zh = {
  ui: {
    technical_detail: 'Details',
    undo: 'Undo', not_recorded: '“{what}” was not recorded: {why}',
    leave_unrecorded: '“{what}” is not recorded yet. Log out anyway?',
    ask: 'Please confirm', close: 'Close', loading: 'Loading…', logout: 'Log out', cancel: 'Cancel', remove: 'Remove',
    find: 'Find by name or number', nobody: 'Nothing found', search: 'Search', all: 'All', time: 'Time', print: 'Print',
    add: 'New', edit: 'Edit', save: 'Save', delete: 'Delete', show: 'Show', kind_outside: 'outside', kind_unit: 'Unit',
    kind_group: 'Group', kind_position: 'Position',
  },
  draft: {
    restored: 'Your draft is restored', discard: 'Discard draft',
    clashes: 'Your draft is restored. What you changed has been updated since, and saving overwrites that',
  },
  date: {
    hint: 'YYYY-MM-DD hh:mm', wrong: 'Write it like 2026-08-09 16:05', now: 'Now', clear: 'Clear',
    earlier: 'Previous month', later: 'Next month',
  },
  precedence: {
    label: 'Precedence', 'flash-override': 'Flash override', flash: 'Flash', immediate: 'Immediate',
    priority: 'Priority', routine: 'Routine',
  },
  keys: {
    search: 'Ctrl+K', search_does: 'Finds people, groups, places and actions',
    guide: 'Guides (in Chinese)', title: 'Keyboard shortcuts', space: 'Space',
    talk: 'Hold to talk, on every page, except while you type. While you type in a dialog, keep it held to talk. '
      + 'Another key can be chosen in the settings.',
    enter: 'Enter', enter_does: 'Press the focused button (the space bar talks)', tab: 'Tab, Shift+Tab',
    tab_does: 'To the next or previous button or field', esc: 'Esc', esc_does: 'Close a dialog', page: 'Alt+1 … Alt+0',
    page_does: 'Open pages 1 to 10; with Shift, the later ones', find: '/',
    find_does: 'Find a group on the dispatch page; Enter selects the first', plot: '+, -, 0, arrows',
    plot_does: 'Zoom and pan the map', emergency: 'Hold Enter for 1.5 s',
    emergency_does: 'On the emergency button: raise an emergency', note: 'Alt+J',
    note_does: 'Write a line of the duty log', list: '?', list_does: 'Open this list',
  },
  settings: {
    late: 'Play late transmissions of other sites while the groups that I hear are quiet', title: 'Desk settings',
    sound: 'Sound', mic: 'Microphone', speaker: 'Speaker', alarm: 'Second output for alarms (loudspeaker)',
    system: 'System default', no_second: 'No second output', duck: 'Turn other groups down while I talk',
    echo: 'Cancel echo (needed with loudspeakers)', noise: 'Suppress noise', gain: 'Automatic microphone level',
    key: 'Talk key', key_now: 'Current key: ', space: 'Space', key_learn: 'Change key or foot switch',
    key_press: 'Press the new key…', key_space: 'Back to the space bar',
    key_silent: 'This key talks even while you type in a field.',
    key_typing: 'This key does not talk while you type in a field. '
      + 'To talk while typing use F1–F24, Pause or the like, or a HID pedal.',
    pedal: 'Connect a HID pedal', pedals: 'Connected: {names}',
    pedal_hint: 'A HID pedal uses no key and works while any field has the focus.',
    pedal_none: 'This browser cannot read HID pedals. Use Chrome or Edge, or set the pedal up as a key.',
    theme: 'Theme', theme_system: 'System', theme_light: 'Light', theme_dark: 'Dark', language: 'Language',
  },
  tone: {
    grant: 'Talk', deny: 'Denied', queued: 'Queued', nobody: 'Nobody listening', revoked: 'Floor revoked',
    overruled: 'Another site has the floor',
  },
}
