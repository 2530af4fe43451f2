// Texts of the map's tools and legend.
export const zh = {
  map: {
    tools: '地图工具', legend: '图层', streets: '地图', imagery: '影像', manage_layers: '图层管理', keep: '离线保存此区域',
    only_overview: '此处只有概览图，详细底图请管理员在“管理 → 底图”中添加', filtered: '已按图层隐藏 {n} 人', cut_off: '通信中断',
    alerts_outside: '{n} 处求救不在图面内',
    unit: { m: '米', km: '公里' }, way: '{wind} {far}', beside: '{name}{way}', enclosed: '围合 {km2} 平方公里（{mu} 亩）',
    coverage: '{name} 送达 {n}%', datum: { WGS84: '北斗、GPS、天地图坐标', GCJ02: '高德、腾讯、微信坐标', BD09: '百度坐标' },
    renderer: { label: '地图绘制', auto: '自动', maplibre: '精细（WebGL）', plain: '简易（适合旧电脑）' },
    kit: { choose: '圈选', nearest: '就近', measure: '测量', annotate: '标绘', inspect: '此处' },
    shape: { circle: '圆形', polygon: '多边形', point: '点', line: '线', arrow: '箭头', area: '区域' },
    how: {
      circle: '在中心按下，向外拖出范围', nearest: '点击需要支援的地点', point: '点击要标注的地点', corners: '逐点点击，双击结束',
    },
    part: { trades: '人员类别', states: '人员状态', things: '态势', ground: '底图与图层' },
    sign: {
      fire: '消防', medical: '医疗', police: '公安', repair: '抢修保障', rescue: '救援队', village: '村社网格', other: '其他',
      online: '在线', offline: '不在线或不详', old: '位置超 10 分钟', past: '位置超 1 小时', incident: '事件', warning: '预警与送达',
      camera: '视频', site: '站点与链路', annotation: '标绘、安置点',
    },
    area: {
      count: '范围内 {n} 人，{online} 人在线', outdated: '{n} 人的位置已超过 1 小时',
      unplaced: '通讯录中另有 {n} 人没有位置，圈选不到；其中在此范围的请另行通知。', call: '电话叫应',
      not_ordered: '撤离令未能确认发出：{why}。请重试，或用右侧“下达撤离令”发给他们所在的通话组。',
      drop_draft: '还有一条预警没有写完。放弃它，为此范围新写一条？',
      order: '向这 {n} 人下达撤离令', near: '{name}一带', elsewhere: '{n} 人属于其他站点，是否在线不详',
    },
    nearest: {
      moved: '求救人已移动（{way}），按新位置重新查找', place: '需要支援的地点：{at}。是否前往、如何行动，请听值班室安排。',
      cleared: '这条求救已解除，下面按打开时的位置排列。',
      in_zone: '（在危险区内，未经同意不要进入）',
      find: '就近支援', straight: '直线距离，在线的在前', none: '没有其他报告过位置的人员。', and: '{name}等 {n} 人',
      join: '与这 {n} 支队伍建组对讲', join_with: '把{name}和这 {n} 支队伍建组对讲', name: '支援{whom}', add: '增派这 {n} 支队伍',
      tick: '请勾选要派出的队伍',
      helping: '正支援{name}', elsewhere: '其他站点',
    },
  },
}

export const en: typeof zh = {
  map: {
    tools: 'Map tools', legend: 'Layers', streets: 'Map', imagery: 'Imagery', manage_layers: 'Manage layers',
    keep: 'Keep this area', only_overview: 'Only the overview here. An administrator adds base maps.',
    filtered: '{n} people are hidden', cut_off: 'cut off', unit: { m: 'm', km: 'km' }, way: '{far} {wind}',
    alerts_outside: '{n} SOS outside the view',
    beside: '{way} of {name}', enclosed: 'encloses {km2} km² ({mu} mu)', coverage: '{name}: {n}% reached',
    datum: { WGS84: 'WGS 84 or CGCS2000', GCJ02: 'GCJ-02 (Amap, WeChat)', BD09: 'BD-09 (Baidu)' },
    renderer: { label: 'Map drawing', auto: 'Automatic', maplibre: 'Fine (WebGL)', plain: 'Plain (for old computers)' },
    kit: { choose: 'Area', nearest: 'Near', measure: 'Ruler', annotate: 'Draw', inspect: 'Here' },
    shape: { circle: 'Circle', polygon: 'Polygon', point: 'Point', line: 'Line', arrow: 'Arrow', area: 'Area' },
    how: {
      circle: 'Drag from the centre to the edge', nearest: 'Click where help is needed', point: 'Click the place',
      corners: 'Click each point, and double-click the last',
    },
    part: { trades: 'People by kind', states: 'People by state', things: 'Situation', ground: 'Base maps and layers' },
    sign: {
      fire: 'Fire', medical: 'Medical', police: 'Police', repair: 'Repair', rescue: 'Rescue', village: 'Village',
      other: 'Others', online: 'Online', offline: 'Offline, unknown', old: 'Over 10 min', past: 'Over 1 h',
      incident: 'Incidents',
      warning: 'Warnings', camera: 'Cameras', site: 'Sites, links', annotation: 'Drawings',
    },
    area: {
      count: '{n} people in the area, {online} online', outdated: '{n} locations are over an hour old',
      unplaced: '{n} other people have no location. Tell those in this area in another way.', call: 'Call',
      not_ordered: 'The order may not have gone out: {why}. Try again, or order their standing groups.',
      drop_draft: 'A warning is being written. Drop it, and write one for this area?',
      order: 'Order these {n} to evacuate', near: 'Near {name}', elsewhere: '{n} of other sites may be online too',
    },
    nearest: {
      moved: 'The caller has moved ({way}): search from there',
      place: 'Help is needed at {at}. The duty room will say whether and how to go.',
      cleared: 'This alert is cleared. The list is for its earlier place.',
      in_zone: ' (in a danger zone: don’t enter without leave)',
      find: 'Nearest teams', straight: 'straight lines, online first', none: 'Nobody else has reported a location.',
      and: '{name} ({n} people)', join: 'Talk with these {n} teams', join_with: 'Talk with {name} and these {n} teams',
      name: 'Help {whom}', add: 'Add these {n} teams', helping: 'helps {name}', elsewhere: 'other site',
      tick: 'Tick the teams to send',
    },
  },
}
