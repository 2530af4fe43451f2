// The words of a report's form. The console and the phone's page share them.
type Words = Record<'stage' | 'field' | 'kind' | 'count' | 'supply' | 'supply_state' | 'detail', Record<string, string>>

export const zh: Words = {
  stage: { first: '初报', follow_up: '续报', final: '终报' },
  field: {
    title: '标题', kind: '事件类别', place: '事发地点', position: '经纬度', occurred: '事发时间', learned: '接报时间', source: '信息来源', text: '事件经过、影响范围',
    news: '最新情况（不必复述经过）', measures: '处置情况、到场领导', trend: '发展趋势', assessment: '总结评估', requests: '请求事项', contact: '现场负责人及电话', unknown: '不详',
    still: '仍为',
  },
  kind: {
    '11A01': '洪水', '11B03': '暴雨', '11B01': '台风', '11B37': '地质灾害', QUAKE: '地震', WILD: '森林草原火灾', FIRE: '火灾', ROAD: '交通事故', MINE: '矿山事故',
    CHEM: '危化品事故', WORK: '生产安全事故', EPID: '公共卫生事件', CROWD: '社会安全事件', OTHER: '其他事件',
  },
  count: { dead: '死亡', missing: '失联', injured: '受伤', severe: '重伤', trapped: '被困', affected: '受灾', moved: '转移', collapsed: '倒塌房屋' },
  supply: { communication: '通信', power: '供电', road: '道路', water: '供水' },
  supply_state: { works: '正常', partly: '部分中断', cut: '中断' },
  detail: {
    river: '河流、水库', water_level: '水位', loss: '直接经济损失', rainfall: '雨量', wind: '风力风向', volume: '方量', magnitude: '震级', burnt_area: '过火面积', forces: '扑救力量',
    company: '事发单位', cause: '初步原因', vehicles: '涉事车辆', underground: '当班下井人数', substance: '危化品及数量', disease: '病种或症状', cases: '发病人数', crowd: '涉及人数',
    to_move: '应转移人数',
  },
}

export const en: Words = {
  stage: { first: 'First report', follow_up: 'Follow-up', final: 'Final report' },
  field: {
    title: 'Title', kind: 'Kind', place: 'Place', position: 'Coordinates', occurred: 'Happened',
    learned: 'Known since', source: 'Source',
    text: 'What happened', news: 'What is new', measures: 'Measures, leaders on site', trend: 'Outlook', assessment: 'Assessment', requests: 'Requests',
    contact: 'Commander on site, telephone', unknown: 'unknown', still: 'still',
  },
  kind: {
    '11A01': 'Flood', '11B03': 'Rainstorm', '11B01': 'Typhoon', '11B37': 'Landslide', QUAKE: 'Earthquake', WILD: 'Wildfire', FIRE: 'Fire',
    ROAD: 'Road accident', MINE: 'Mine accident', CHEM: 'Chemical accident', WORK: 'Work accident', EPID: 'Public health', CROWD: 'Public order', OTHER: 'Other',
  },
  count: {
    dead: 'Dead', missing: 'Missing', injured: 'Injured',
    severe: 'Seriously injured', trapped: 'Trapped', affected: 'Affected',
    moved: 'Evacuated',
    collapsed: 'Houses lost',
  },
  supply: { communication: 'Network', power: 'Power', road: 'Roads', water: 'Water' },
  supply_state: { works: 'working', partly: 'partly cut', cut: 'cut' },
  detail: {
    river: 'River, reservoir', water_level: 'Water level', loss: 'Direct loss', rainfall: 'Rainfall', wind: 'Wind', volume: 'Volume', magnitude: 'Magnitude',
    burnt_area: 'Burnt area', forces: 'Firefighters', company: 'Company', cause: 'Likely cause', vehicles: 'Vehicles', underground: 'People underground',
    substance: 'Substance, amount', disease: 'Disease', cases: 'Cases', crowd: 'People involved',
    to_move: 'People to evacuate',
  },
}
