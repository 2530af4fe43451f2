// Texts of the annotations (标绘) on the map.
export const zh = {
  annotations: {
    text: '名称或说明', about: '标的是什么', in_colour: '颜色', redraw: '重画', choose: '圈选其中人员', saved: '{site} {by} {at} 保存',
    only: '仅值班室和发送人选定的接收人可见',
    unshared: '尚未同步到：{names}', remove_sure: '删除此标绘？各席位和其他站点都将不再显示。',
    sketched: '略图已送达：{names}',
    danger: '设为危险区：区内有人即告警，并通知本人', zone: '【危险区】{name}',
    of: { incident: '事件', site: '站点', camera: '摄像机' }, colour: { red: '红', orange: '橙', blue: '蓝', green: '绿' },
    symbol: {
      shelter: '安置点', assembly: '集结点', hazard: '隐患点', blocked: '道路中断', medical: '医疗点', supplies: '物资点',
      command: '指挥部', landing: '起降点',
    },
  },
  reason: {
    annotation_unknown: '该标绘不存在，或已被删除',
    too_many_annotations: '标绘已达上限（2000 个，或合计 25000 个点），请先删除不再需要的标绘',
    bad_annotation_shape: '线和箭头至少 2 个点，区域至少 3 个点，最多 500 个点',
    bad_annotation_text: '标绘文字最多 100 个字，且不能换行',
    bad_annotation_style: '不支持该符号或颜色；符号只能用于点',
    bad_annotation_about: '只能用一个点标出事件、站点或摄像头的位置',
  },
  action: { annotation_set: '添加或修改标绘', annotation_delete: '删除标绘' },
}

export const en: typeof zh = {
  annotations: {
    text: 'Name or note', about: 'What is here?', in_colour: 'Colour', redraw: 'Redraw', choose: 'People in it',
    saved: 'Saved by {site} {by}, {at}', unshared: 'Not yet at {names}', sketched: 'Its outline is at {names}',
    only: 'Only the duty room and its addressees see it',
    remove_sure: 'Delete this drawing at all desks and sites?',
    danger: 'Danger zone: raise an alarm and warn anybody inside', zone: '[Danger zone] {name}',
    of: { incident: 'Incidents', site: 'Sites', camera: 'Cameras' },
    colour: { red: 'Red', orange: 'Orange', blue: 'Blue', green: 'Green' },
    symbol: {
      shelter: 'Shelter', assembly: 'Assembly', hazard: 'Hazard', blocked: 'Blocked', medical: 'Medical',
      supplies: 'Supplies', command: 'HQ', landing: 'Landing',
    },
  },
  reason: {
    annotation_unknown: 'The drawing does not exist, or was deleted',
    too_many_annotations: 'The map is full (2,000 drawings, or 25,000 points in all). Delete some first',
    bad_annotation_shape: 'A line or an arrow has 2 to 500 points, and an area 3 to 500',
    bad_annotation_text: 'The text is one line of at most 100 characters',
    bad_annotation_style: 'The symbol or the colour is unknown. Only a point has a symbol',
    bad_annotation_about: 'Only a single point can locate an incident, a site or a camera',
  },
  action: { annotation_set: 'draw or change a drawing', annotation_delete: 'delete a drawing' },
}
