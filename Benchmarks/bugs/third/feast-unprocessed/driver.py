from feast import FeatureStore

customers = [{"customer": 1}, {"customer": 2}, {"customer": 3}]
print(FeatureStore(".").get_online_features(["customers:orders"], customers).to_dict())
